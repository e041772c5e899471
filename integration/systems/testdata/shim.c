// This library lets an unchanged Go program run under wine 8, as its bcryptprimitives.dll. It fills two gaps of wine.
// It must be loaded within 4 GiB above ntdll, because an export table has offsets of 32 bits.
#include <windows.h>
#include <string.h>

#define FILE_DISPOSITION_INFORMATION_EX 64
#define STATUS_INVALID_INFO_CLASS 0xC0000003

BOOLEAN NTAPI SystemFunction036(PVOID buffer, ULONG size); // RtlGenRandom

// The first gap: Go takes its random numbers from here.
__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE buffer, SIZE_T size) {
	return SystemFunction036(buffer, size);
}

static LONG (WINAPI *original)(HANDLE, void *, void *, ULONG, int);

// The second: wine lacks the newer way to delete a file. Go falls back if it gets the answer of an older Windows.
static LONG WINAPI set_information(HANDLE file, void *status, void *information, ULONG size, int class) {
	if (class == FILE_DISPOSITION_INFORMATION_EX)
		return STATUS_INVALID_INFO_CLASS;
	return original(file, status, information, size, class);
}

// find_export returns the entry of a function in the export table of a module.
static DWORD *find_export(char *module, const char *name) {
	IMAGE_NT_HEADERS *headers = (void *)(module + ((IMAGE_DOS_HEADER *)module)->e_lfanew);
	IMAGE_EXPORT_DIRECTORY *table = (void *)(module + headers->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_EXPORT].VirtualAddress);
	DWORD *names = (void *)(module + table->AddressOfNames);
	DWORD *functions = (void *)(module + table->AddressOfFunctions);
	WORD *ordinals = (void *)(module + table->AddressOfNameOrdinals);
	for (DWORD i = 0; i < table->NumberOfNames; i++)
		if (strcmp(module + names[i], name) == 0)
			return &functions[ordinals[i]];
	return NULL;
}

BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *reserved) {
	if (reason != DLL_PROCESS_ATTACH)
		return TRUE;
	char *ntdll = (char *)GetModuleHandleA("ntdll.dll");
	DWORD *entry = find_export(ntdll, "NtSetInformationFile");
	DWORD protection;
	if (!entry || !VirtualProtect(entry, sizeof *entry, PAGE_READWRITE, &protection))
		return FALSE;
	original = (void *)(ntdll + *entry);
	*entry = (char *)set_information - ntdll;
	return VirtualProtect(entry, sizeof *entry, protection, &protection);
}
