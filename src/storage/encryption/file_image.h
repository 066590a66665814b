#pragma once

#include <map>
#include <optional>

#include "runtime/disk.h"
#include "security/file_cipher.h"

namespace aerolith {

/// Unwrapped data keys by their IDs, which count from 1. The last one encrypts new files.
using DataKeys = std::map<std::uint64_t, std::string>;

// Format of an encrypted file, little endian. The header fills a page, so that the content stays aligned.
//   file   = header(4096) content
//   header = magic(16) data key ID(u64) salt(32) check value(32) zeros
// See FileCipher for the content. Preallocated space is stored as plain zeros, which use no keystream.

/// Reads and writes a file that is either plaintext or encrypted under one salt. Offsets and sizes exclude the header.
/// Does not prevent keystream reuse; SharedFile does. Thread-safe.
class FileImage {
  public:
    /// Treats `raw` as plaintext.
    explicit FileImage(std::shared_ptr<File> raw) : raw_(std::move(raw)) {}
    /// Reads the header, if `raw` has one. Fails with XX001 if its magic is damaged or it matches none of the `keys`.
    static Result<FileImage> open(std::shared_ptr<File> raw, const DataKeys& keys,
                                  const std::string& path);
    /// Writes a header with a new salt and the newest of the `keys`. Any earlier content becomes unreadable.
    static Result<FileImage> create(std::shared_ptr<File> raw, const DataKeys& keys);

    /// Returns the ID of the data key, or 0 for plaintext.
    std::uint64_t key_id() const { return key_id_; }
    const std::shared_ptr<File>& raw() const { return raw_; }
    /// Converts an offset in the content to an offset in raw().
    std::uint64_t raw_offset(std::uint64_t offset) const {
        return offset + (cipher_ ? kHeaderBytes : 0);
    }

    Result<std::uint64_t> size() const;
    /// See File::pread().
    Result<std::size_t> read(char* to, std::size_t size, std::uint64_t offset) const;
    /// See File::pwrite_padded().
    Status write(std::string_view bytes, std::size_t used, std::uint64_t offset) const;

  private:
    static constexpr std::size_t kHeaderBytes = 4096;

    std::shared_ptr<File> raw_;
    std::uint64_t key_id_ = 0;
    std::optional<FileCipher> cipher_;
};

}  // namespace aerolith
