"""Works on spreadsheets in a running LibreOffice, as a person would.

The argument is the name of LibreOffice's pipe. Each line of the input is a command, and gets one line as its answer:

    create FILE   saves a new spreadsheet, and closes it
    open FILE     answers "writable" or "read-only", and then the cells of the first column
    add TEXT      fills the next cell of that column, and saves
    close
"""

import sys
import time

import uno
from com.sun.star.beans import PropertyValue
from com.sun.star.connection import NoConnectException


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
            document = desktop.loadComponentFromURL("private:factory/scalc", "_blank", 0, hidden)
            excel = PropertyValue(Name="FilterName", Value="Calc MS Excel 2007 XML")
            document.storeAsURL(uno.systemPathToFileUrl(argument), (excel,))
            document.close(True)
        elif command == "open":
            document = desktop.loadComponentFromURL(uno.systemPathToFileUrl(argument), "_blank", 0, hidden)
            answer = " ".join(["read-only" if document.isReadonly() else "writable", *cells(document)])
        elif command == "add":
            document.Sheets.getByIndex(0).getCellByPosition(0, len(cells(document))).String = argument
            document.store()
        elif command == "close":
            document.close(True)
        print(answer, flush=True)


main()
