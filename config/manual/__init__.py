"""The manual in the product: its sources, its rendering, its pages on the site, and the topics of the operators' pages."""
