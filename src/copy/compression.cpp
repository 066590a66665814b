#include "copy/compression.h"

#include <lz4.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include "common/stop_point.h"

namespace aerolith {

/// One direction of a streaming compression format.
class StreamCodec {
  public:
    /// The maximum output of one step.
    static constexpr std::size_t kStepBytes = 128 * 1024;

    static std::unique_ptr<StreamCodec> make(FileCompression method, bool compresses);
    virtual ~StreamCodec() = default;
    /// Consumes a prefix of `in`, and appends to `out`. Returns true at the end of a stream. `is_last` tells a
    /// compressor that no input follows `in`.
    Result<bool> step(std::string_view& in, bool is_last, std::string& out) {
        stop_point();
        const std::size_t start = out.size();
        out.resize(start + kStepBytes);
        std::span<char> room(out.data() + start, kStepBytes);
        Result<bool> has_ended = convert(in, is_last, room);
        out.resize(out.size() - room.size());
        return has_ended;
    }

  private:
    /// Removes from `in` and `room` the bytes that it has read and written.
    virtual Result<bool> convert(std::string_view& in, bool is_last, std::span<char>& room) = 0;
};

namespace {

Error corrupt_compressed_data(std::string_view reason) {
    return error(SqlState::kBadCopyFileFormat, "could not decompress data: {}", reason);
}

class GzipCodec final : public StreamCodec {
  public:
    explicit GzipCodec(bool compresses) : compresses_(compresses) {
        constexpr int kWindowWithGzipHeader = 15 + 16, kMemoryLevel = 8;
        if ((compresses ? deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED,
                                       kWindowWithGzipHeader, kMemoryLevel, Z_DEFAULT_STRATEGY)
                        : inflateInit2(&stream_, kWindowWithGzipHeader)) != Z_OK)
            throw std::bad_alloc();
    }
    ~GzipCodec() override { compresses_ ? deflateEnd(&stream_) : inflateEnd(&stream_); }

  private:
    Result<bool> convert(std::string_view& in, bool is_last, std::span<char>& room) override {
        const std::size_t offered = std::min(in.size(), kStepBytes);
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(in.data()));
        stream_.avail_in = static_cast<uInt>(offered);
        stream_.next_out = reinterpret_cast<Bytef*>(room.data());
        stream_.avail_out = static_cast<uInt>(room.size());
        const int outcome =
            compresses_ ? deflate(&stream_, is_last && offered == in.size() ? Z_FINISH : Z_NO_FLUSH)
                        : inflate(&stream_, Z_NO_FLUSH);
        in.remove_prefix(offered - stream_.avail_in);
        room = room.last(stream_.avail_out);
        if (outcome == Z_OK || outcome == Z_BUF_ERROR) return false;
        if (outcome != Z_STREAM_END)
            return corrupt_compressed_data(stream_.msg ? stream_.msg : zError(outcome));
        if (!compresses_) inflateReset(&stream_);
        return true;
    }

    const bool compresses_;
    z_stream stream_{};
};

class ZstdCodec final : public StreamCodec {
  public:
    explicit ZstdCodec(bool compresses)
        : compressor_(compresses ? ZSTD_createCCtx() : nullptr, ZSTD_freeCCtx),
          decompressor_(compresses ? nullptr : ZSTD_createDCtx(), ZSTD_freeDCtx) {
        if (!compressor_ && !decompressor_) throw std::bad_alloc();
    }

  private:
    Result<bool> convert(std::string_view& in, bool is_last, std::span<char>& room) override {
        ZSTD_inBuffer from{in.data(), std::min(in.size(), kStepBytes), 0};
        ZSTD_outBuffer to{room.data(), room.size(), 0};
        const bool ends = is_last && from.size == in.size();
        const std::size_t left = compressor_
                                     ? ZSTD_compressStream2(compressor_.get(), &to, &from,
                                                            ends ? ZSTD_e_end : ZSTD_e_continue)
                                     : ZSTD_decompressStream(decompressor_.get(), &to, &from);
        if (ZSTD_isError(left)) return corrupt_compressed_data(ZSTD_getErrorName(left));
        in.remove_prefix(from.pos);
        room = room.subspan(to.pos);
        return left == 0 && (ends || decompressor_);
    }

    std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> compressor_;
    std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> decompressor_;
};

/// Returns whether the block was valid.
Result<bool> decompress_into(FileCompression method, std::string_view block, std::size_t size,
                             std::string& out) {
    const std::size_t start = out.size();
    if (method == FileCompression::kGzip || method == FileCompression::kZstd) {
        const std::unique_ptr<StreamCodec> codec = StreamCodec::make(method, false);
        for (bool has_ended = false; !has_ended || !block.empty();) {
            const std::size_t read = block.size(), written = out.size();
            has_ended = TRY(codec->step(block, true, out));
            if (out.size() - start > size || (read == block.size() && written == out.size()))
                return false;
        }
        return out.size() - start == size;
    }
    // Neither format expands by more than this factor, so a small block cannot claim much memory.
    constexpr std::size_t kMaxRatio = 256;
    if (size / kMaxRatio > block.size()) return false;
    out.resize(start + size);
    if (method == FileCompression::kLz4)
        return LZ4_decompress_safe(block.data(), out.data() + start, static_cast<int>(block.size()),
                                   static_cast<int>(size)) == static_cast<int>(size);
    std::size_t stated = 0;
    return snappy::GetUncompressedLength(block.data(), block.size(), &stated) && stated == size &&
           snappy::RawUncompress(block.data(), block.size(), out.data() + start);
}

}  // namespace

std::unique_ptr<StreamCodec> StreamCodec::make(FileCompression method, bool compresses) {
    if (method == FileCompression::kGzip) return std::make_unique<GzipCodec>(compresses);
    ASSERT(method == FileCompression::kZstd);
    return std::make_unique<ZstdCodec>(compresses);
}

FileCompression compression_of_path(std::string_view path) {
    if (path.ends_with(".gz")) return FileCompression::kGzip;
    return path.ends_with(".zst") ? FileCompression::kZstd : FileCompression::kNone;
}

Status compress_block(FileCompression method, std::string_view bytes, std::string& out) {
    const std::size_t start = out.size();
    if (method == FileCompression::kNone) {
        out += bytes;
    } else if (method == FileCompression::kSnappy) {
        std::size_t size = snappy::MaxCompressedLength(bytes.size());
        out.resize(start + size);
        snappy::RawCompress(bytes.data(), bytes.size(), out.data() + start, &size);
        out.resize(start + size);
    } else if (method == FileCompression::kLz4) {
        const int given = static_cast<int>(bytes.size()), room = LZ4_compressBound(given);
        out.resize(start + static_cast<std::size_t>(room));
        const int size = LZ4_compress_default(bytes.data(), out.data() + start, given, room);
        ASSERT(size > 0);
        out.resize(start + static_cast<std::size_t>(size));
    } else {
        const std::unique_ptr<StreamCodec> codec = StreamCodec::make(method, true);
        for (bool has_ended = false; !has_ended;) has_ended = TRY(codec->step(bytes, true, out));
    }
    return {};
}

Status decompress_block(FileCompression method, std::string_view block, std::size_t size,
                        std::string& out) {
    if (method == FileCompression::kNone) out += block;
    if (method == FileCompression::kNone ? block.size() == size
                                         : TRY(decompress_into(method, block, size, out)))
        return {};
    return corrupt_compressed_data("a block is corrupt");
}

CompressedCopy::CompressedCopy(Client& client, FileCompression method)
    : ForwardingClient(client), method_(method) {}

CompressedCopy::~CompressedCopy() = default;

// The stream is announced as binary, so that psql does not look for lines in it.
Status CompressedCopy::begin_copy_in(bool, std::size_t columns) {
    codec_ = StreamCodec::make(method_, false);
    return to().begin_copy_in(true, columns);
}

Result<std::optional<std::string_view>> CompressedCopy::read_copy_data() {
    for (plain_.clear(); plain_.empty();) {
        // The codec can have output left after it has consumed all input.
        if (!unread_.empty() || !is_complete_)
            is_complete_ = TRY(codec_->step(unread_, false, plain_));
        if (!plain_.empty() || !unread_.empty()) continue;
        const std::optional<std::string_view> more = TRY(to().read_copy_data());
        if (!more && is_complete_) return more;
        if (!more) return corrupt_compressed_data("the stream is incomplete");
        unread_ = *more;
    }
    return std::optional<std::string_view>(plain_);
}

Status CompressedCopy::begin_copy_out(bool, std::size_t columns) {
    codec_ = StreamCodec::make(method_, true);
    return to().begin_copy_out(true, columns);
}

Status CompressedCopy::send_copy_data(std::string_view data) {
    plain_ += data;
    return plain_.size() < StreamCodec::kStepBytes ? Status() : send_buffered(false);
}

Status CompressedCopy::end_copy_out() {
    TRY(send_buffered(true));
    return to().end_copy_out();
}

Status CompressedCopy::send_buffered(bool is_last) {
    std::string compressed;
    std::string_view rest = plain_;
    for (bool has_ended = false; is_last ? !has_ended : !rest.empty(); compressed.clear()) {
        has_ended = TRY(codec_->step(rest, is_last, compressed));
        if (!compressed.empty()) TRY(to().send_copy_data(compressed));
    }
    plain_.clear();
    return {};
}

}  // namespace aerolith
