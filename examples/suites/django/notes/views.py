from django.http import HttpRequest, JsonResponse
from django.urls import path

from .models import Note


def notes(request: HttpRequest) -> JsonResponse:
    if request.method == "POST":
        Note.objects.get_or_create(text=request.POST["text"])
    return JsonResponse({"notes": [note.text for note in Note.objects.all()]})


urlpatterns = [path("notes", notes)]
