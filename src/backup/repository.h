#pragma once

#include <optional>

#include "backup/layer.h"
#include "backup/manifest.h"
#include "backup/object_store.h"
#include "security/ed25519.h"
#include "security/secret_box.h"

// Repository layout. N is the oldest cluster version supported by the binary that created the repository.
//   repository        "AerolithDB backups N\n" signer [salt key_check]   the last two only if encrypted
//   backups/NAME      record(Manifest)      written last, which completes the backup
//   layers/NAME-n     packed(layer)+        NAME is the backup that wrote the file
//   archive/WINDOW    record(ArchiveFile)   WINDOW is timeline-from-to, 16 hex digits each
//   archive/WINDOW.x  packed(versions)      additional row versions, written before archive/WINDOW
//   cold/OBJECT       packed(object)        a copy of an object of the cold tier
//   cold/NAME.list    packed(objects)       the objects that the backup NAME needs, if any
// where
//   packed(x)   x as a Zstandard frame; if encrypted, the file name is authenticated with it
//   record(x)   packed(x), its SHA-256 and, if signed, a signature of the file name and that checksum
//   signer      an Ed25519 public key, or zeros if records are not signed
//   key_check   an encrypted empty message, which verifies the passphrase
namespace aerolith {

/// Paths of key files on this node, or empty if unused. The first backup in a repository fixes the keys for all later
/// ones.
struct RepositoryKeys {
    std::string passphrase_file;  ///< its first line is the encryption passphrase
    /// Ed25519 key in PEM format. Writing needs the private key; the public key suffices for reading.
    std::string key_file;

    bool operator==(const RepositoryKeys&) const = default;
    void fields(auto& archive) { archive(passphrase_file, key_file); }
};

/// Collects small backup layers to be written as a single file.
struct LayerBundle {
    std::string name, bytes;
};

/// A location that holds backups and the commit archive. Reading a corrupt file fails with XX001 and names the file.
/// All calls block the calling thread. Thread-safe.
class Repository {
  public:
    /// Opens the repository at file:///path or s3://bucket/prefix, creating it if `writes` is set. `cancel` must
    /// outlive the repository. Fails with 58P01 if there is no repository, with 28P01 if a key is wrong, missing or
    /// unexpected, and with 55000, before writing anything, if the format is not supported.
    static Result<Repository> open(std::string_view place, const RepositoryKeys& keys, bool writes,
                                   CancelToken& cancel);

    /// Returns the names of the completed backups, oldest first.
    Result<std::vector<std::string>> backups() const;
    /// Returns the manifest of a backup, or of the newest one if `name` is empty. Fails with 42704 if there is no such
    /// backup.
    Result<Manifest> read_manifest(std::string name) const;
    Status write_manifest(const Manifest& manifest) const;
    Status remove_manifest(const std::string& name) const;

    /// Returns the names of the files in layers/ that a backup has written.
    Result<std::vector<std::string>> layers() const;
    Result<LayerFile> write_layer(std::string name, std::string_view layer) const;
    /// Appends a layer to `bundle` in memory. The returned reference is valid once write_bundle() has stored the
    /// bundle.
    Result<LayerFile> add_layer(LayerBundle& bundle, std::string_view layer) const;
    Status write_bundle(const LayerBundle& bundle) const {
        return store_->put("layers/" + bundle.name, bundle.bytes);
    }
    Status remove_layer(const std::string& name) const { return store_->remove("layers/" + name); }
    /// Reads and merges the layers of the backup range `part`, and verifies their checksums, row count and key range.
    Result<LayeredRows> read_part(const BackupPart& part) const;

    Result<std::vector<std::string>> cold_files() const { return store_->list("cold"); }
    Result<std::string> read_cold(const std::string& name) const;
    Status write_cold(const std::string& name, std::string_view bytes) const;
    Status remove_cold(const std::string& name) const { return store_->remove("cold/" + name); }

    /// Returns the time windows that the commit archive holds, in sorted order: the complete or the partial ones.
    Result<std::vector<ArchiveWindow>> windows(bool are_partial = false) const;
    Result<ArchiveFile> read_archive(const ArchiveWindow& window) const;
    Status write_archive(const ArchiveFile& file) const;
    /// Writes row versions of `window` to a separate file, to be listed in ArchiveFile::pieces.
    Result<LayerFile> write_piece(const ArchiveWindow& window, std::string_view versions) const;
    Result<std::string> read_piece(const LayerFile& piece) const;
    /// Deletes the files of all archive windows that end at or before `last`.
    Status remove_archive(Timestamp last, CancelToken& cancel) const;

  private:
    explicit Repository(std::unique_ptr<ObjectStore> store) : store_(std::move(store)) {}

    Status create(const std::optional<std::string>& passphrase);
    Status take_key(const std::string& key_file, bool writes);
    Status check_signer(std::string_view signer, bool writes);
    Status unlock(std::string_view head, const std::optional<std::string>& passphrase);
    /// Writes a file that contains its own checksum.
    Status write_record(const std::string& file, const auto& record) const;
    Status read_record(const std::string& file, auto& record) const;
    /// Writes a file without an embedded checksum. The result holds the checksum, for a manifest or ArchiveFile to
    /// store.
    Result<LayerFile> write_listed(std::string_view folder, std::string name,
                                   std::string_view plain) const;
    Result<std::string> read_listed(std::string_view folder, const LayerFile& listed) const;
    Result<std::string> pack(std::string_view plain, const std::string& file) const;
    Result<std::string> unpack(std::string_view packed, const std::string& file) const;

    std::unique_ptr<ObjectStore> store_;
    std::optional<SecretBox> box_;
    PublicKey signer_{};  // all zeros if unsigned
    std::optional<SigningKey> key_;
};

/// Returns the name of a backup taken at `taken_at` (Unix time in microseconds).
std::string backup_name(std::int64_t taken_at);

}  // namespace aerolith
