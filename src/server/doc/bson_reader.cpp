#include "server/doc/bson_reader.h"
#include <bson/bson.h>
#include <zlib.h>
#include <cmath>
#include <cstring>
#include "api/core/json.h"
#include "functions/json/pipelines/values.h"

namespace aerolith::doc {

namespace {

/// Returns the JSON of a scalar that has a natural form, or an empty string.
std::string bson_scalar_json(const bson_iter_t* value) {
    std::string json;
    if (BSON_ITER_HOLDS_UTF8(value)) {
        std::uint32_t size = 0;
        const char* text = bson_iter_utf8(value, &size);
        append_json_string({text, size}, json);
    } else if (BSON_ITER_HOLDS_INT(value)) {
        json = std::to_string(bson_iter_as_int64(value));
    } else if (BSON_ITER_HOLDS_DOUBLE(value) && std::isfinite(bson_iter_double(value))) {
        json = fmt::format("{}", bson_iter_double(value));
        if (json.find_first_of(".e") == json.npos) json += ".0";
    } else if (BSON_ITER_HOLDS_BOOL(value)) {
        json = bson_iter_bool(value) ? "true" : "false";
    } else if (BSON_ITER_HOLDS_NULL(value) || BSON_ITER_HOLDS_UNDEFINED(value)) {
        json = "null";
    } else if (BSON_ITER_HOLDS_OID(value)) {
        json = fmt::format("\"{:02x}\"", fmt::join(bson_iter_oid(value)->bytes, ""));
    } else if (BSON_ITER_HOLDS_DATE_TIME(value)) {
        if (const auto text = pipelines::iso_date_text(bson_iter_date_time(value)))
            append_json_string(*text, json);
    } else if (bson_decimal128_t decimal; bson_iter_decimal128(value, &decimal)) {
        char text[BSON_DECIMAL128_STRING];
        bson_decimal128_to_string(&decimal, text);
        if (!std::strpbrk(text, "IN")) json = text;  // not Infinity or NaN
    } else if (BSON_ITER_HOLDS_BINARY(value)) {
        bson_subtype_t subtype = BSON_SUBTYPE_BINARY;
        std::uint32_t size = 0;
        const std::uint8_t* bytes = nullptr;
        bson_iter_binary(value, &subtype, &size, &bytes);
        if (subtype != BSON_SUBTYPE_UUID || size != 16) return json;
        json = fmt::format("\"{:02x}\"", fmt::join(bytes, bytes + size, ""));
        for (const std::size_t at : {9u, 14u, 19u, 24u}) json.insert(at, 1, '-');
    }
    return json;
}

/// Appends a value in MongoDB's relaxed Extended JSON. Returns false if it is corrupt.
bool append_extended_json(const bson_iter_t* value, std::string& out) {
    bson_t wrapper;
    bson_init(&wrapper);
    const std::unique_ptr<char, decltype(&bson_free)> text(
        bson_append_iter(&wrapper, "v", 1, value) ? bson_as_relaxed_extended_json(&wrapper, nullptr)
                                                  : nullptr,
        bson_free);
    bson_destroy(&wrapper);
    const Result<api::Json> parsed = api::parse_request_json(text ? text.get() : "");
    if (!parsed.ok() || parsed->members.empty()) return false;
    api::append_json(parsed->members[0].second, out);
    return true;
}

/// Returns false if the container is corrupt, or has more than `levels` levels.
bool append_bson_container(bson_iter_t* item, bool is_array, int levels, std::string& out) {
    if (levels == 0) return false;
    out += is_array ? '[' : '{';
    for (bool is_first = true; bson_iter_next(item); is_first = false) {
        if (!is_first) out += ',';
        if (!is_array) {
            append_json_string(bson_iter_key(item), out);
            out += ':';
        }
        if (BSON_ITER_HOLDS_DOCUMENT(item) || BSON_ITER_HOLDS_ARRAY(item)) {
            bson_iter_t child;
            if (!bson_iter_recurse(item, &child) ||
                !append_bson_container(&child, BSON_ITER_HOLDS_ARRAY(item), levels - 1, out))
                return false;
        } else if (const std::string json = bson_scalar_json(item); !json.empty()) {
            out += json;
        } else if (!append_extended_json(item, out)) {
            return false;
        }
    }
    out += is_array ? ']' : '}';
    return item->err_off == 0;
}

}  // namespace

void BsonReader::Close::operator()(gzFile_s* file) const {
    gzclose(file);
}

Result<BsonReader> BsonReader::open(const std::string& path) {
    // zlib reads a file without a gzip header unchanged.
    if (gzFile file = gzopen(path.c_str(), "rb")) return BsonReader(file);
    return error(SqlState::kIoError, "could not read file \"{}\": {}", path, std::strerror(errno));
}

std::uint64_t BsonReader::offset() const {
    return static_cast<std::uint64_t>(std::max<z_off_t>(gzoffset(file_.get()), 0));
}

Error BsonReader::invalid(std::string_view cause) const {
    int code = Z_OK;
    const char* failure = gzerror(file_.get(), &code);
    return error(SqlState::kInvalidBinaryRepresentation, "could not read BSON document {}: {}",
                 documents_, code == Z_OK ? cause : std::string_view(failure));
}

Result<bool> BsonReader::next(std::string& line) {
    constexpr std::uint32_t kMinBytes = 5, kMaxBytes = 64 << 20, kArchiveMagic = 0x8199e26d;
    constexpr int kLengthBytes = 4;
    ++documents_;
    bytes_.resize(kLengthBytes);
    const int read = gzread(file_.get(), bytes_.data(), kLengthBytes);
    int code = Z_OK;
    gzerror(file_.get(), &code);
    if (read == 0 && code == Z_OK) return false;
    if (read != kLengthBytes) return invalid("the file is truncated");
    const auto size = load_little<std::uint32_t>(bytes_.data());
    if (size == kArchiveMagic)
        return Error(SqlState::kFeatureNotSupported, "archives of mongodump are not supported")
            .hint("Run mongodump without --archive, and import the file of each collection.");
    if (size < kMinBytes || size > kMaxBytes) return invalid("its length is invalid");
    bytes_.resize(size);
    const unsigned rest = size - kLengthBytes;
    if (gzread(file_.get(), bytes_.data() + kLengthBytes, rest) != static_cast<int>(rest))
        return invalid("the file is truncated");
    bson_iter_t item;
    line.clear();
    if (bson_iter_init_from_data(&item, reinterpret_cast<const std::uint8_t*>(bytes_.data()),
                                 size) &&
        append_bson_container(&item, false, api::kMaxRequestJsonDepth, line))
        return true;
    return invalid("it is corrupt, or nested too deeply");
}

}  // namespace aerolith::doc
