"""The teacher's dialogs and the export."""
