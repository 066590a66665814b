#pragma once

#include <memory>
#include <optional>

#include "portal/forwarding_client.h"

namespace aerolith {

/// A value of the option COMPRESSION. Only gzip and zstd can compress a stream; the others need blocks.
enum class FileCompression : std::uint8_t { kNone, kGzip, kZstd, kSnappy, kLz4 };

/// Returns the compression that the extension of `path` implies: gzip for ".gz", zstd for ".zst", and otherwise none.
FileCompression compression_of_path(std::string_view path);

/// Appends `bytes` to `out` as one compressed block. An LZ4 block has no frame. REQUIRES: `bytes` is smaller than 2 GB.
Status compress_block(FileCompression method, std::string_view bytes, std::string& out);
/// Appends the contents of a block to `out`. Fails with 22P04 if the block is corrupt or does not have `size` bytes.
Status decompress_block(FileCompression method, std::string_view block, std::size_t size,
                        std::string& out);

class StreamCodec;

/// A Client that decompresses the COPY stream that it reads from another Client, and compresses the one that it sends.
/// It reads concatenated streams, as gzip(1) does. Reading fails with 22P04 if the stream is corrupt or incomplete.
class CompressedCopy final : public ForwardingClient {
  public:
    /// REQUIRES: `method` is kGzip or kZstd, or only or_plain() is called.
    CompressedCopy(Client& client, FileCompression method);
    ~CompressedCopy() override;

    /// Returns this object, or the other Client if the method is kNone.
    Client& or_plain() { return method_ == FileCompression::kNone ? to() : *this; }

    Status begin_copy_in(bool binary, std::size_t columns) override;
    Result<std::optional<std::string_view>> read_copy_data() override;
    Status begin_copy_out(bool binary, std::size_t columns) override;
    Status send_copy_data(std::string_view data) override;
    Status end_copy_out() override;

  private:
    Status send_buffered(bool is_last);

    const FileCompression method_;
    std::unique_ptr<StreamCodec> codec_;
    std::string_view unread_;  // the rest of the other Client's last message
    std::string plain_;
    bool is_complete_ = false;  // the input so far is a series of whole streams
};

}  // namespace aerolith
