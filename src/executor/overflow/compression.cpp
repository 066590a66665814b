#include "executor/overflow/compression.h"

#include <lz4.h>
#include <zstd.h>

#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kFrameHeaderBytes = 1 + sizeof(std::uint32_t);
/// The maximum size of a value, and therefore of a document piece.
constexpr std::size_t kMaxFrameBytes = std::size_t{1} << 30;
constexpr int kZstdLevel = 3;

// These are not inlined because a fiber can change threads between two calls. They return the size
// of the output, or 0 on failure.

[[gnu::noinline]] std::size_t zstd_compress(std::string_view bytes, std::span<char> out) {
    thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(
        ZSTD_createCCtx(), ZSTD_freeCCtx);
    if (!context) throw std::bad_alloc();
    const std::size_t size = ZSTD_compressCCtx(context.get(), out.data(), out.size(), bytes.data(),
                                               bytes.size(), kZstdLevel);
    return ZSTD_isError(size) ? 0 : size;
}

[[gnu::noinline]] std::size_t zstd_decompress(std::string_view bytes, std::span<char> out) {
    thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(
        ZSTD_createDCtx(), ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    const std::size_t size =
        ZSTD_decompressDCtx(context.get(), out.data(), out.size(), bytes.data(), bytes.size());
    return ZSTD_isError(size) ? 0 : size;
}

std::size_t lz4_compress(std::string_view bytes, std::span<char> out) {
    return static_cast<std::size_t>(LZ4_compress_default(
        bytes.data(), out.data(), static_cast<int>(bytes.size()), static_cast<int>(out.size())));
}

std::size_t lz4_decompress(std::string_view bytes, std::span<char> out) {
    const int size = LZ4_decompress_safe(bytes.data(), out.data(), static_cast<int>(bytes.size()),
                                         static_cast<int>(out.size()));
    return static_cast<std::size_t>(std::max(size, 0));
}

Error corrupt_frame() {
    return Error(SqlState::kDataCorrupted, "compressed data of a large value is corrupt");
}

}  // namespace

std::optional<char> compression_letter(std::string_view name) {
    if (name == "default") return '\0';
    if (name == "pglz" || name == "lz4" || name == "zstd" || name == "none") return name[0];
    return std::nullopt;
}

Result<char> column_compression(std::string_view name, Type type) {
    const std::optional<char> letter = compression_letter(name);
    if (letter != '\0' && type_info(type.oid).storage == 'p')
        return error(SqlState::kFeatureNotSupported,
                     "column data type {} does not support compression", format_type({type.oid}));
    if (!letter)
        return error(SqlState::kInvalidParameterValue, "invalid compression method \"{}\"", name);
    return *letter;
}

Compression compress_frame(std::string_view bytes, Compression method, std::string& frame) {
    if (method != Compression::kNone) {
        frame.assign(1, static_cast<char>(method));
        append_little(frame, static_cast<std::uint32_t>(bytes.size()));
        frame.resize(kFrameHeaderBytes + bytes.size() - bytes.size() / 8);
        const std::span<char> out = std::span(frame).subspan(kFrameHeaderBytes);
        const std::size_t size =
            method == Compression::kZstd ? zstd_compress(bytes, out) : lz4_compress(bytes, out);
        frame.resize(kFrameHeaderBytes + size);
        if (size > 0 && frame.size() <= bytes.size()) return method;
    }
    frame.assign(1, static_cast<char>(Compression::kNone)) += bytes;
    return Compression::kNone;
}

Status decompress_frame(std::string_view frame, std::string& out) {
    if (frame.empty()) return corrupt_frame();
    const auto method = static_cast<Compression>(frame.front());
    if (method == Compression::kNone) {
        out += frame.substr(1);
        return {};
    }
    if ((method != Compression::kLz4 && method != Compression::kZstd) ||
        frame.size() < kFrameHeaderBytes)
        return corrupt_frame();
    const std::size_t size = load_little<std::uint32_t>(frame.data() + 1);
    if (size == 0 || size > kMaxFrameBytes) return corrupt_frame();
    frame.remove_prefix(kFrameHeaderBytes);
    out.resize(out.size() + size);
    const std::span<char> to = std::span(out).last(size);
    const std::size_t produced =
        method == Compression::kZstd ? zstd_decompress(frame, to) : lz4_decompress(frame, to);
    if (produced != size) return corrupt_frame();
    return {};
}

}  // namespace aerolith
