"""Works on spreadsheets in a running LibreOffice, as a person would.

The argument is the name of LibreOffice's pipe. Each line of the input is a command, and gets one line as its answer:

    create FILE   saves a new spreadsheet, and closes it
    open FILE     answers "writable" or "read-only", and then the cells of the first column
    add TEXT      fills the next cell of that column, and saves
    close

FILE is a path, or an address of WebDAV with a name and a password.
"""

import sys
import time
import urllib.parse

import uno
import unohelper
from com.sun.star.beans import PropertyValue
from com.sun.star.connection import NoConnectException
from com.sun.star.task import XInteractionHandler


class Person(unohelper.Base, XInteractionHandler):
    """Types a name and a password when LibreOffice asks, and agrees to open a locked file read-only."""

    def __init__(self, name, password):
        self.name, self.password = name, password

    def handle(self, request):
        for choice in request.getContinuations():
            if hasattr(choice, "setPassword"):
                choice.setUserName(self.name)
                choice.setPassword(self.password)
                return choice.select()
            if any(kind.typeName.endswith(".XInteractionApprove") for kind in choice.getTypes()):
                return choice.select()


def locate(file):
    """Returns the address of a file, and the options with which to open or save it."""
    url = urllib.parse.urlsplit(file)
    if not url.scheme:
        return uno.systemPathToFileUrl(file), ()
    person = PropertyValue(Name="InteractionHandler", Value=Person(url.username, url.password))
    return url._replace(netloc=f"{url.hostname}:{url.port}").geturl(), (person,)


def connect(pipe):
    local = uno.getComponentContext()
    resolver = local.ServiceManager.createInstanceWithContext("com.sun.star.bridge.UnoUrlResolver", local)
    while True:
        try:
            context = resolver.resolve(f"uno:pipe,name={pipe};urp;StarOffice.ComponentContext")
            return context.ServiceManager.createInstanceWithContext("com.sun.star.frame.Desktop", context)
        except NoConnectException:
            time.sleep(0.2)


def cells(document):
    sheet = document.Sheets.getByIndex(0)
    texts = []
    while text := sheet.getCellByPosition(0, len(texts)).String:
        texts.append(text)
    return texts


def main():
    desktop = connect(sys.argv[1])
    hidden = (PropertyValue(Name="Hidden", Value=True),)
    document = None
    for line in sys.stdin:
        command, _, argument = line.rstrip("\n").partition(" ")
        answer = "done"
        if command == "create":
            address, options = locate(argument)
            document = desktop.loadComponentFromURL("private:factory/scalc", "_blank", 0, hidden)
            excel = PropertyValue(Name="FilterName", Value="Calc MS Excel 2007 XML")
            document.storeAsURL(address, (excel, *options))
            document.close(True)
        elif command == "open":
            address, options = locate(argument)
            document = desktop.loadComponentFromURL(address, "_blank", 0, hidden + options)
            answer = " ".join(["read-only" if document.isReadonly() else "writable", *cells(document)])
        elif command == "add":
            document.Sheets.getByIndex(0).getCellByPosition(0, len(cells(document))).String = argument
            document.store()
        elif command == "close":
            document.close(True)
        print(answer, flush=True)


main()
