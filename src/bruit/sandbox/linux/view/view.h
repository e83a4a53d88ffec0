// View: the private files of one host (private_files.h), as a mount namespace with overlays.
//
// It lasts for one test, and so outlives the host's sandboxes. Only the kernel writes to the upper
// layers. Below a mounted overlay, a removed file would stay readable and a restored one missing,
// so the disk changes files through the merged tree, as the programs do.
//
// Paths are absolute and have no links, unless a comment says otherwise.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/sandbox/linux/host/caches.h"
#include "bruit/sandbox/linux/host/file_times.h"
#include "bruit/sandbox/linux/host/namespace_set.h"
#include "bruit/sandbox/linux/view/view_names.h"
#include "bruit/sandbox/linux/view/view_plan.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {

// The path by which the tracer reaches a name of a disk. It is empty if there is no such directory.
struct DiskPlace {
  std::string path{};
  Descriptor directory{};  // through which `path` may lead
};

class View {
 public:
  // `host` has private files. Without a directory, it also tests what overlays can do here. Throws
  // std::runtime_error if the system refuses.
  explicit View(const Sandbox::Host& host);

  const NamespaceSet& namespaces() const { return namespaces_; }
  const ViewNames& names() const { return names_; }
  // In a user namespace, an overlay can neither rename nor reliably link the machine's files.
  bool has_user_namespace() const { return has_user_namespace_; }

  // Null if it has the machine's files.
  const Image* image() const { return image_ ? &*image_ : nullptr; }
  // The last mount of the image that has the path, or null.
  const Image::Mount* mount_of(const std::string& path) const;
  // Whether the path is that of a volume, or in an image that of any mount.
  bool is_mount_point(const std::string& path) const;
  // Whether a real machine or a container would allow a rename between the two paths.
  bool is_on_one_mount(const std::string& first, const std::string& second) const;
  // As in ViewPlan. Each start writes them anew, so the disk ignores them.
  const std::vector<std::string>& network_files() const { return network_files_; }
  // The directories of the shared volumes that have got the files of this image.
  const std::vector<std::string>& filled_volumes() const { return filled_volumes_; }
  // The real file with which the path begins a test. It is empty for a file of an image or a
  // volume.
  std::string path_on_machine(const std::string& path) const;
  // Whether the host sees a private copy of this real file, if it sees it at all.
  bool copies(const std::string& path_on_machine) const;
  // The regular files that were copied into it from the machine.
  std::set<FileId> copied_files() const;

  // Whether the host has its own copy of the path.
  bool covers(const std::string& path) const;
  // No program syncs a cache, and Python does not start with a torn one. Whether a cache is warm
  // must not change the calls that a search counts either. So the disk ignores caches.
  bool is_on_disk(const std::string& path) const;
  // Whether the host has written a regular file at this path, or has one mounted there.
  bool has_own_file(const std::string& path) const;
  // Replaces a file that the view covers by one that is dated at the epoch. The disk must not know
  // the file. It does nothing where the user cannot write.
  void write_file(const std::string& path, std::string_view text) const;
  // No link leads the result out of the view, as long as the caller follows none at its end.
  DiskPlace place_of(const std::string& name) const;
  // Whether the file still has the identity that it had before the test.
  bool is_from_machine(const std::string& path) const;

  // The kernel numbers the devices of all overlays together, and so differently in each run.
  dev_t shown_device(dev_t device) const;
  bool is_tmp(const struct stat& directory) const { return id_of(directory) == tmp_; }
  // Whether the host has created or changed this entry of /tmp.
  bool has_own_entry_in_tmp(const std::string& entry) const;

  // Throws TooManyChanges unless so many further bytes fit.
  void expect_room(std::uint64_t bytes) const;
  std::vector<WrittenFile> written_files() const;

  struct Change {
    std::string path;
    // Nothing of the machine's file or tree is left. Otherwise it is a directory that may have
    // further changes.
    bool is_replaced = false;
  };
  // Each directory comes before its entries, and the order is the same in every run.
  std::vector<Change> changes() const;

  // The next six compare the view with the machine's files. The first is cheap, and the others
  // find nothing while it is false. Their paths are those of the machine.
  bool may_have_changes() const;
  bool has_changed_copy(const std::string& path) const;
  bool has_empty_copy(const std::string& path) const;
  // Of the contents of that copy. It is zero unless the copy is a regular file that has changed.
  std::size_t hash_of_copy(const std::string& path) const;
  // These two follow links, ignore the named caches, and return the path of the file that differs.
  std::optional<std::string> changed_file(const std::string& path) const;
  using PathFilter = std::function<bool(const std::string&)>;
  std::optional<std::string> changed_entry(const std::string& directory,
                                           const PathFilter& counts) const;

  // The next four lift limits of the overlays that an ordinary user would otherwise meet.
  // Whether the directory is a mount only because a real mount lies beside it.
  bool is_split_tree(const std::string& path) const { return split_trees_.contains(path); }
  // Makes such a directory a plain one if it is empty, so that the host can remove or replace it.
  void join_split_tree(const std::string& path) const;
  // Whether the project has directories of a supplementary group.
  bool has_foreign_directories() const { return has_foreign_directories_; }
  // Copies a regular file that the overlay cannot copy, because the user namespace has no id for
  // its owner or its group. It does nothing for any other path.
  void adopt_foreign_file(const std::string& path) const;

 private:
  // The opposite of path_on_machine(). It is empty if the host does not have a copy of the path.
  std::string path_in_view(const std::string& path) const;
  bool is_in_volume(const std::string& path) const;
  bool is_new(const std::string& path) const;
  bool is_in_joined_tree(const std::string& path) const;
  bool is_named_cache(const std::string& path_on_machine) const;
  // It knows the caches that the host has created too.
  CacheFinder current_caches(CacheFinder::Scope scope = CacheFinder::Scope::named_or_tagged) const;
  void add_changes(const std::string& directory, std::vector<Change>& changes) const;
  void add_written_files(const std::string& top, std::vector<WrittenFile>& files) const;
  std::string upper_path(const std::string& path) const;

  std::string project_;  // or the working directory of the image
  std::vector<std::string> volumes_;
  std::vector<std::string> network_files_;
  std::vector<std::string> filled_volumes_;
  std::uint64_t first_free_inodes_{};  // of the upper layers
  std::optional<Image> image_;
  std::vector<ViewPlan::Layer> layers_;
  ViewNames names_;
  mutable CacheFinder caches_;
  NamespaceSet namespaces_;
  Descriptor root_;   // the merged tree
  Descriptor upper_;  // the tree of all upper layers
  bool has_user_namespace_ = false;
  std::vector<std::string> real_trees_;  // which are shared, read-only or the kernel's
  std::vector<dev_t> devices_;
  FileId tmp_{};
  std::set<std::string> first_entries_of_tmp_;  // in the upper layer
  std::map<std::string, FileTime> copies_;      // with their times of modification
  bool has_foreign_directories_ = false;
  mutable std::set<std::string> split_trees_;
  mutable std::vector<std::string> joined_trees_;  // Nothing of the machine's is left in them.
  // The inodes of the upper layer that bruit has filled from files of the machine.
  mutable std::set<FileId> copied_inodes_;
  struct HashedFile {
    std::tuple<FileId, off_t, FileTime> version{};  // with its size and its time of modification
    std::size_t hash = 0;
  };
  mutable std::map<std::string, HashedFile> hashes_;
};

}  // namespace bruit::sandbox
