"""Operations on finished work: removing it, erasing its content, and bringing it back."""
