#include "server/doc/sealed_value.h"
#include <sodium.h>
#include "security/base64.h"
#include "security/digest.h"
#include "types/text/utf8.h"

namespace aerolith::doc {

namespace {

constexpr std::size_t kValueKeyBytes = crypto_aead_xchacha20poly1305_ietf_KEYBYTES;
constexpr std::size_t kValueNonceBytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kValueOverhead = kValueNonceBytes + crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t kKeyBoxBytes = crypto_box_SEALBYTES + kValueKeyBytes;

struct ValueKey {
    ~ValueKey() { sodium_memzero(bytes, sizeof bytes); }
    unsigned char bytes[kValueKeyBytes];
};

std::string associated_data(const FieldLocation& location, const Recipients& recipients) {
    std::string data = fmt::format("{}:{}{}:{}", location.id.size(), location.id,
                                   location.path.size(), location.path);
    for (const FieldPublicKey& recipient : recipients) data += public_key_text(recipient);
    return data;
}

std::optional<std::string> decrypt_value(std::string box, std::string data, std::string associated,
                                         const FieldKeyPair& pair) {
    ValueKey key;
    if (box.size() != kKeyBoxBytes || data.size() < kValueOverhead ||
        crypto_box_seal_open(key.bytes, octets(box), box.size(), pair.public_key.data(),
                             pair.secret_key.data()) != 0)
        return std::nullopt;
    std::string text(data.size() - kValueOverhead, '\0');
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(
            octets(text), nullptr, nullptr, octets(data) + kValueNonceBytes,
            data.size() - kValueNonceBytes, octets(associated), associated.size(), octets(data),
            key.bytes) != 0)
        return std::nullopt;
    return text;
}

Error corrupt_field(const FieldLocation& location) {
    return error(SqlState::kDataCorrupted, "could not decrypt field \"{}\" of document \"{}\"",
                 location.path.substr(1), location.id)
        .detail("The sealed value was modified, or was copied from another field or document.");
}

}  // namespace

Result<api::Json> seal_value(const api::Json& value, const FieldLocation& location,
                             const Recipients& recipients) {
    constexpr std::size_t kPadding = 32;  // Without it, the length would tell true from false.
    std::string text = api::json_text(value), associated = associated_data(location, recipients);
    text.resize((text.size() + kPadding - 1) / kPadding * kPadding, ' ');
    ValueKey key;
    crypto_aead_xchacha20poly1305_ietf_keygen(key.bytes);
    std::string data(text.size() + kValueOverhead, '\0');
    randombytes_buf(data.data(), kValueNonceBytes);
    crypto_aead_xchacha20poly1305_ietf_encrypt(octets(data) + kValueNonceBytes, nullptr,
                                               octets(text), text.size(), octets(associated),
                                               associated.size(), nullptr, octets(data), key.bytes);
    api::Json boxes = api::Json::object(), sealed = api::Json::object();
    for (const FieldPublicKey& recipient : recipients) {
        std::string box(kKeyBoxBytes, '\0');
        if (crypto_box_seal(octets(box), key.bytes, kValueKeyBytes, recipient.data()) != 0)
            return error(SqlState::kInvalidParameterValue, "invalid public key {}",
                         public_key_text(recipient));
        boxes.members.emplace_back(public_key_text(recipient),
                                   api::Json::string(base64_encode(box)));
    }
    sealed.members.emplace_back("$sealed", api::Json::number("1"));
    sealed.members.emplace_back("keys", std::move(boxes));
    sealed.members.emplace_back("data", api::Json::string(base64_encode(data)));
    return sealed;
}

bool is_sealed_value(const api::Json& value) {
    return api::find_member(value, "$sealed") != nullptr;
}

Result<std::optional<OpenedValue>> open_sealed_value(const api::Json& sealed,
                                                     const FieldLocation& location,
                                                     const FieldKeyPair& pair) {
    const api::Json *boxes = api::find_member(sealed, "keys"),
                    *data = api::find_member(sealed, "data");
    const api::Json* box =
        boxes ? api::find_member(*boxes, public_key_text(pair.public_key)) : nullptr;
    if (!box) return std::optional<OpenedValue>();
    if (!data || sealed.members.size() != 3) return corrupt_field(location);
    OpenedValue opened;
    for (const JsonMember& member : boxes->members) {
        const Result<FieldPublicKey> recipient = parse_public_key(member.first);
        if (!recipient.ok()) return corrupt_field(location);
        opened.recipients.insert(*recipient);
    }
    const std::optional<std::string> text =
        decrypt_value(base64_decode(box->text).value_or(""), base64_decode(data->text).value_or(""),
                      associated_data(location, opened.recipients), pair);
    if (!text) return corrupt_field(location);
    TRY(check_utf8(*text));
    opened.value = TRY(parse_json(*text));
    return std::optional(std::move(opened));
}

}  // namespace aerolith::doc
