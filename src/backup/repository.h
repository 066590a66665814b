#pragma once

#include <optional>

#include "backup/layer.h"
#include "backup/manifest.h"
#include "backup/object_store.h"
#include "security/ed25519.h"
#include "security/secret_box.h"

// Layout. N is the oldest cluster version that the binary which created the repository supported.
//   repository        "AerolithDB backups N\n" signer [salt, nothing sealed]  the latter if it is encrypted
//   backups/NAME      record(Manifest)                                    written last: it is the backup
//   layers/NAME-n     packed(layer)+                                      NAME: of the backup that wrote it
//   archive/WINDOW    record(ArchiveFile)                                 WINDOW: timeline-from-to, 16 hex digits each
//   archive/WINDOW.x  packed(versions)                                    its pieces, written before it
//   packed(x)         a frame of zstd; if it is encrypted, sealed under the file's name
//   record(x)         packed(x), SHA-256 of that [, signature of the file's name and that]
//   signer            an Ed25519 public key; zeros: records are not signed
namespace aerolith {

/// Paths at this node; empty: none. What the first backup to a place is given holds for all.
struct RepositoryKeys {
    std::string passphrase_file;  ///< its first line encrypts
    std::string key_file;         ///< PEM: a private key signs; to read, the public one will do

    bool operator==(const RepositoryKeys&) const = default;
    void fields(auto& archive) { archive(passphrase_file, key_file); }
};

/// Small layers that are to be one file.
struct LayerBundle {
    std::string name, bytes;
};

/// A place with backups. What is damaged in it is XX001, with the name of the file. Calls block their
/// thread. Thread-safe.
class Repository {
  public:
    /// At file:///path or s3://bucket/prefix. 58P01: there is none, and it is not made unless the
    /// caller `writes`. 28P01: a key is wrong, missing or not wanted. 55000: the format is not
    /// supported; nothing is written. `cancel` outlives it.
    static Result<Repository> open(std::string_view place, const RepositoryKeys& keys, bool writes,
                                   CancelToken& cancel);

    /// The oldest first.
    Result<std::vector<std::string>> backups() const;
    /// `name`: empty for the newest. 42704: there is none.
    Result<Manifest> read_manifest(std::string name) const;
    Status write_manifest(const Manifest& manifest) const;
    Status remove_manifest(const std::string& name) const;

    Result<std::vector<std::string>> layers() const { return store_->list("layers"); }
    Result<LayerFile> write_layer(std::string name, std::string_view layer) const;
    Result<LayerFile> add_layer(LayerBundle& bundle, std::string_view layer) const;
    Status write_bundle(const LayerBundle& bundle) const {
        return store_->put("layers/" + bundle.name, bundle.bytes);
    }
    Status remove_layer(const std::string& name) const { return store_->remove("layers/" + name); }
    /// Checks all that the manifest says of it.
    Result<LayeredRows> read_part(const BackupPart& part) const;

    /// Sorted.
    Result<std::vector<ArchiveWindow>> windows() const;
    Result<ArchiveFile> read_archive(const ArchiveWindow& window) const;
    Status write_archive(const ArchiveFile& file) const;
    Result<LayerFile> write_piece(const ArchiveWindow& window, std::string_view versions) const;
    Result<std::string> read_piece(const LayerFile& piece) const;
    /// The files of all windows that end at or before it.
    Status remove_archive(Timestamp last, CancelToken& cancel) const;

  private:
    explicit Repository(std::unique_ptr<ObjectStore> store) : store_(std::move(store)) {}

    Status create(const std::optional<std::string>& passphrase);
    Status take_key(const std::string& key_file, bool writes);
    Status check_signer(std::string_view signer, bool writes);
    Status unlock(std::string_view head, const std::optional<std::string>& passphrase);
    /// With a checksum of its own.
    Status write_record(const std::string& file, const auto& record) const;
    Status read_record(const std::string& file, auto& record) const;
    /// With a checksum that a record keeps.
    Result<LayerFile> write_listed(std::string_view folder, std::string name,
                                   std::string_view plain) const;
    Result<std::string> read_listed(std::string_view folder, const LayerFile& listed) const;
    Result<std::string> pack(std::string_view plain, const std::string& file) const;
    Result<std::string> unpack(std::string_view packed, const std::string& file) const;

    std::unique_ptr<ObjectStore> store_;
    std::optional<SecretBox> box_;
    PublicKey signer_{};  // zeros: none
    std::optional<SigningKey> key_;
};

/// Of a backup that was taken then, in microseconds of Unix.
std::string backup_name(std::int64_t taken_at);

}  // namespace aerolith
