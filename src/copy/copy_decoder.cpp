#include "copy/copy_decoder.h"

namespace aerolith {

Status CopyDecoder::append(std::string_view piece, std::string& out) {
    if (failure_) return std::move(*failure_);
    std::string joined;
    if (!begun_.empty()) {
        joined = std::move(begun_);
        joined += piece;
        piece = joined;
    }
    const std::size_t whole = piece.size() - incomplete_suffix_length(*encoding_, piece);
    begun_ = piece.substr(whole);
    const std::string_view text = piece.substr(0, whole);
    const std::size_t begin = out.size();
    if (decode_text(*encoding_, text, out).ok()) return {};
    out.resize(begin);
    return append_lines(text, out);
}

Status CopyDecoder::append_lines(std::string_view text, std::string& out) {
    const std::size_t begin = out.size();
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n') + 1);
        const std::string_view taken = line.empty() ? text : line;
        const std::size_t line_at = out.size();
        Status decoded = decode_text(*encoding_, taken, out);
        if (!decoded.ok()) {
            out.resize(line_at);
            if (line_at == begin) return decoded;
            failure_ = decoded.take_error();
            return {};
        }
        text.remove_prefix(taken.size());
    }
    return {};
}

Status CopyDecoder::finish(std::string& out) {
    if (failure_) return std::move(*failure_);
    return decode_text(*encoding_, begun_, out);
}

}  // namespace aerolith
