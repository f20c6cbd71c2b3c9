"""Read lists of teams as people have them. Workbooks and the ICPC files become a table in text, and that becomes lines."""
