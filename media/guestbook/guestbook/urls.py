from django.forms import modelform_factory
from django.shortcuts import redirect, render
from django.urls import path

from .models import Entry

EntryForm = modelform_factory(Entry, fields=["text"])


def entries(request):
    form = EntryForm(request.POST)
    if form.is_valid():
        form.save()
        return redirect("/")
    return render(request, "entries.html", {"entries": Entry.objects.order_by("-id")[:100]})


urlpatterns = [path("", entries)]
