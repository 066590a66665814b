#include "extensions/pgcrypto/pgp_keys.h"

#include <openssl/bn.h>
#include <openssl/err.h>

#include "common/bytes.h"

namespace aerolith::pgcrypto {
namespace {

constexpr std::uint32_t kRsa = 1, kRsaEncrypt = 2, kRsaSign = 3, kElgamal = 16, kDsa = 17;
constexpr char kSessionKeyVersion = 3;
constexpr std::size_t kMinPadding = 8;

/// Returns `factor` * `base` ^ `exponent` modulo `modulus`, with the size of the modulus. If `divides` is true, the
/// exponent is negated, for which the modulus must be prime. The exponentiation takes constant time.
Result<std::string> modular_power(std::string_view base, std::string_view exponent,
                                  std::string_view modulus, std::string_view factor = "\1",
                                  bool divides = false) {
    const auto load = [](std::string_view bytes) {
        return std::unique_ptr<BIGNUM, void (*)(BIGNUM*)>(
            BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()),
                      static_cast<int>(bytes.size()), nullptr),
            BN_clear_free);
    };
    const std::unique_ptr<BN_CTX, void (*)(BN_CTX*)> scratch(BN_CTX_new(), BN_CTX_free);
    const auto b = load(base), e = load(exponent), m = load(modulus), f = load(factor),
               result = load("");
    std::string out(modulus.size(), '\0');
    if (scratch && b && e && m && f && result &&
        (!divides || (BN_sub(e.get(), m.get(), e.get()) && BN_sub_word(e.get(), 1))) &&
        BN_mod_exp_mont_consttime(result.get(), b.get(), e.get(), m.get(), scratch.get(),
                                  nullptr) &&
        BN_mod_mul(result.get(), result.get(), f.get(), m.get(), scratch.get()) &&
        BN_bn2binpad(result.get(), reinterpret_cast<unsigned char*>(out.data()),
                     static_cast<int>(out.size())) >= 0)
        return out;
    ERR_clear_error();
    return crypto_error("Math operation failed");
}

void append_integer(std::string_view bytes, std::string& out) {
    while (bytes.starts_with('\0')) bytes.remove_prefix(1);
    const int unused = bytes.empty() ? 0 : std::countl_zero(static_cast<unsigned char>(bytes[0]));
    append_big(out, static_cast<std::uint16_t>(std::ssize(bytes) * 8 - unused));
    out += bytes;
}

}  // namespace

Result<bool> PgpKey::read_public(PgpReader& reader) {
    const std::string_view whole = reader.rest;
    if (TRY(reader.number()) != 4) return crypto_error("Only V4 key packets are supported");
    TRY(reader.bytes(4));  // the creation time
    algorithm_ = TRY(reader.number());
    if (algorithm_ == kRsaSign || algorithm_ == kDsa) return false;
    if (algorithm_ != kRsa && algorithm_ != kRsaEncrypt && algorithm_ != kElgamal)
        return crypto_error("Unknown public-key encryption algorithm");
    modulus_ = TRY(reader.integer());
    if (algorithm_ == kElgamal) generator_ = TRY(reader.integer());
    public_ = TRY(reader.integer());
    const std::size_t size = whole.size() - reader.rest.size();
    std::string hashed = "\x99";
    append_big(hashed, static_cast<std::uint16_t>(size));
    id_ = TRY(sha1(hashed.append(whole.substr(0, size)))).substr(kSha1Size - kIdSize);
    return true;
}

Status PgpKey::read_secret(PgpReader& reader, NullableBytes password) {
    constexpr std::uint32_t kWithSha1 = 254, kWithChecksum = 255;
    const std::uint32_t protection = TRY(reader.number());
    std::string plain(reader.rest);
    if (protection == kWithSha1 || protection == kWithChecksum) {
        if (!password) return crypto_error("Need password for secret key");
        const PgpCipher cipher = TRY(PgpCipher::find(TRY(reader.number())));
        const StringToKey s2k = TRY(StringToKey::read(reader));
        const std::string_view iv = TRY(reader.bytes(cipher.block_size));
        const std::string key = TRY(s2k.derive(*password, cipher.key_size));
        plain = TRY(cipher.run(Direction::kDecrypt, key, reader.rest, iv));
    } else if (protection != 0) {
        return crypto_error("Corrupt key packet");
    }
    PgpReader all{plain};
    PgpReader integers{TRY(all.bytes(plain.size() - (protection == kWithSha1 ? kSha1Size : 2)))};
    const std::string hash = TRY(sha1(integers.rest));
    if (all.rest != (protection == kWithSha1 ? hash : simple_checksum(integers.rest)))
        return corrupt_data();
    secret_ = TRY(integers.integer());
    return {};
}

Result<PgpKey> PgpKey::read(std::string_view data, Use use, NullableBytes password) {
    std::optional<PgpKey> found;
    bool has_main_key = false;
    for (PgpReader packets{data}; !packets.rest.empty();) {
        const Packet next = TRY(packets.packet());
        if ((next.tag == Tag::kPublicKey || next.tag == Tag::kSecretKey) &&
            std::exchange(has_main_key, true))
            return crypto_error("Several keys given - pgcrypto does not handle keyring");
        if (next.tag != Tag::kPublicSubkey && next.tag != Tag::kSecretSubkey) continue;
        if (next.tag == Tag::kSecretSubkey && use == Use::kEncrypt)
            return crypto_error("Refusing to encrypt with secret key");
        if (next.tag == Tag::kPublicSubkey && use == Use::kDecrypt)
            return crypto_error("Cannot decrypt with public key");
        PgpReader reader{next.body};
        PgpKey key;
        if (!TRY(key.read_public(reader))) continue;
        if (found) return crypto_error("Several subkeys not supported");
        if (use == Use::kDecrypt) TRY(key.read_secret(reader, password));
        found = std::move(key);
    }
    if (!found) return crypto_error("No encryption key found");
    return std::move(*found);
}

Result<std::string> PgpKey::wrap(std::string_view session) const {
    // EME-PKCS1-v1_5 (section 13.1).
    const std::string payload = '\0' + std::string(session) + simple_checksum(session.substr(1));
    std::string block{'\0', '\2'};
    if (modulus_.size() < block.size() + kMinPadding + payload.size() || modulus_[0] == '\0')
        return corrupt_data();
    while (const std::size_t missing = modulus_.size() - payload.size() - block.size())
        std::ranges::remove_copy(TRY(random_bytes(missing)), std::back_inserter(block), '\0');
    block += payload;
    std::string body = kSessionKeyVersion + id_ + static_cast<char>(algorithm_);
    if (algorithm_ == kElgamal) {
        const std::string ephemeral = TRY(random_bytes(modulus_.size() + 8));
        append_integer(TRY(modular_power(generator_, ephemeral, modulus_)), body);
        append_integer(TRY(modular_power(public_, ephemeral, modulus_, block)), body);
    } else {
        append_integer(TRY(modular_power(block, public_, modulus_)), body);
    }
    return body;
}

Result<std::string> PgpKey::unwrap(std::string_view body) const {
    if (!body.starts_with(kSessionKeyVersion)) return corrupt_data();
    PgpReader reader{body.substr(1)};
    const std::string_view recipient = TRY(reader.bytes(kIdSize));
    const bool is_elgamal = TRY(reader.number()) == kElgamal;
    if ((recipient != id_ && recipient != std::string(kIdSize, '\0')) ||
        is_elgamal != (algorithm_ == kElgamal))
        return crypto_error("Wrong key");
    const std::string base = TRY(reader.integer());
    std::string factor = "\1";
    if (is_elgamal) factor = TRY(reader.integer());
    const std::string block = TRY(modular_power(base, secret_, modulus_, factor, is_elgamal));
    const std::size_t end = block.find('\0', 2);
    if (end == block.npos || end < 2 + kMinPadding || end + 4 > block.size() || block[0] != 0 ||
        block[1] != 2)
        return corrupt_data();
    std::string session = block.substr(end + 1, block.size() - end - 3);
    if (!block.ends_with(simple_checksum(session.substr(1)))) return corrupt_data();
    return session;
}

}  // namespace aerolith::pgcrypto
