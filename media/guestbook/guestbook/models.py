from django.db import models


class Entry(models.Model):
    id = models.BigAutoField(primary_key=True)
    text = models.CharField(max_length=200)
