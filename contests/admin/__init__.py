"""Every page under /admin/, one folder for each subject."""
