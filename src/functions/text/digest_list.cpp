#include <openssl/evp.h>
#include <memory>

#include <bit>

#include "common/bytes.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/digest_in_pieces.h"
#include "functions/text/on_database_bytes.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/bytea/bytea.h"

namespace aerolith {
namespace {

template <auto algorithm>
Status digest(std::string_view bytes, std::string& out) {
    // Otherwise OpenSSL 3 looks up the implementation under a lock for every value.
    static const EVP_MD* const kFetched =
        EVP_MD_fetch(nullptr, EVP_MD_get0_name(algorithm()), nullptr);
    if (!append_digest(kFetched, bytes, out))
        return Error(SqlState::kInternalError, "could not compute hash: unsupported");
    return {};
}

Status md5_hex(std::string_view bytes, std::string& out) {
    std::string hash;
    TRY(digest<EVP_md5>(bytes, hash));
    append_hex(hash, out);
    return {};
}

/// Bob Jenkins's lookup3, the hash function that PostgreSQL uses for strings. The placement of rows in hash
/// partitions depends on it, so it must never change.
struct Lookup3 {
    std::uint32_t a, b, c;

    explicit Lookup3(std::size_t size)
        : a(0x9e3779b9u + static_cast<std::uint32_t>(size) + 3923095u), b(a), c(a) {}
    void mix() {
        auto step = [](std::uint32_t& x, std::uint32_t& y, std::uint32_t z, int bits) {
            x -= y;
            x ^= std::rotl(y, bits);
            y += z;
        };
        step(a, c, b, 4);
        step(b, a, c, 6);
        step(c, b, a, 8);
        step(a, c, b, 16);
        step(b, a, c, 19);
        step(c, b, a, 4);
    }
    void finish() {
        auto step = [](std::uint32_t& x, std::uint32_t y, int bits) {
            x ^= y;
            x -= std::rotl(y, bits);
        };
        step(c, b, 14);
        step(a, c, 11);
        step(b, a, 25);
        step(c, b, 16);
        step(a, c, 4);
        step(b, a, 14);
        step(c, b, 24);
    }
};

Lookup3 seeded_hash(std::string_view text, std::int64_t seed) {
    Lookup3 hash(text.size());
    if (seed != 0) {
        hash.a += static_cast<std::uint32_t>(seed >> 32);
        hash.b += static_cast<std::uint32_t>(seed);
        hash.mix();
    }
    const auto word = load_little<std::uint32_t>;
    for (; text.size() >= 12; text.remove_prefix(12)) {
        hash.a += word(&text[0]);
        hash.b += word(&text[4]);
        hash.c += word(&text[8]);
        hash.mix();
    }
    char rest[12] = {};
    text.copy(rest, text.size());
    hash.a += word(&rest[0]);
    hash.b += word(&rest[4]);
    hash.c += word(&rest[8]) << 8;  // the lowest byte is reserved for the length
    hash.finish();
    return hash;
}

std::int32_t hash_text(std::string_view text) {
    return static_cast<std::int32_t>(seeded_hash(text, 0).c);
}

constexpr FunctionSpec kDigestFunctions[] = {
    function(2311, "md5(text) -> text", on_database_bytes<vectorise<md5_hex>>,
             "MD5 hash of the input, in hexadecimal.",
             {"SELECT md5('abc')", "900150983cd24fb0d6963f7d28e17f72"}),
    function(2321, "md5(bytea) -> text", vectorise<md5_hex>,
             "MD5 hash of the input, in hexadecimal.",
             {"SELECT md5('abc'::bytea)", "900150983cd24fb0d6963f7d28e17f72"}),
    function(3419, "sha224(bytea) -> bytea", vectorise<digest<EVP_sha224>>,
             "SHA-224 hash of a byte string.", {}),
    function(3420, "sha256(bytea) -> bytea", vectorise<digest<EVP_sha256>>,
             "SHA-256 hash of a byte string.",
             {"SELECT sha256('abc'::bytea)",
              "\\xba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"}),
    function(3421, "sha384(bytea) -> bytea", vectorise<digest<EVP_sha384>>,
             "SHA-384 hash of a byte string.", {}),
    function(3422, "sha512(bytea) -> bytea", vectorise<digest<EVP_sha512>>,
             "SHA-512 hash of a byte string.", {}),
    function(448, "hashtextextended(text, bigint) -> bigint",
             on_database_bytes<vectorise<hash_text_extended>>,
             "64-bit hash of a string with a seed, compatible with PostgreSQL.", {}),
    function(400, "hashtext(text) -> integer", on_database_bytes<vectorise<hash_text>>,
             "32-bit hash of a string, compatible with PostgreSQL.", {}),
};

}  // namespace

bool append_digest(const EVP_MD* algorithm, std::string_view bytes, std::string& out) {
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
    const auto update = [&](std::string_view piece) {
        return EVP_DigestUpdate(state.get(), piece.data(), piece.size()) == 1;
    };
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned int size = 0;
    if (!algorithm || !state || EVP_DigestInit_ex(state.get(), algorithm, nullptr) != 1 ||
        !feed_in_pieces(bytes, update) || EVP_DigestFinal_ex(state.get(), hash, &size) != 1)
        return false;
    out.append(reinterpret_cast<const char*>(hash), size);
    return true;
}

std::span<const FunctionSpec> digest_functions() {
    return kDigestFunctions;
}

std::int64_t hash_text_extended(std::string_view text, std::int64_t seed) {
    const Lookup3 hash = seeded_hash(text, seed);
    return static_cast<std::int64_t>(std::uint64_t{hash.b} << 32 | hash.c);
}

}  // namespace aerolith
