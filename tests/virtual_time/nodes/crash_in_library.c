// With -DLIBRARY, a library that crashes. Otherwise its program, which first maps three files.
#ifdef LIBRARY

int LIBRARY(const int* record) { return *record + 1; }

#else

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

int parse_record(const int* record);

const char *shared_text, *private_text, *deleted_text;

// The file is sparse, and the mapping is far larger still, as with LMDB.
static const char* map_text(const char* path, const char* text, int flags) {
  const long offset = 1L << 20;
  const int file = open(path, O_RDWR | O_CREAT, 0600);
  if (pwrite(file, text, 4, offset) != 4 || ftruncate(file, 2 * offset) != 0) _exit(1);
  return (const char*)mmap(0, 1L << 32, PROT_READ, flags, file, 0) + offset;
}

int main(void) {
  shared_text = map_text("shared", "ant", MAP_SHARED);
  private_text = map_text("private", "bee", MAP_PRIVATE);
  deleted_text = map_text("deleted", "cat", MAP_SHARED);
  unlink("deleted");
  sleep(1);
  return parse_record(0);
}

#endif
