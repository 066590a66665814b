#include "cluster/enrolment/join_token.h"

#include <algorithm>

#include "security/digest.h"
#include "security/hash.h"
#include "security/secure_random.h"

namespace aerolith {

static std::string signed_join_bytes(std::string_view binding, std::string_view request) {
    return encode_fields("aerolith join request", binding, request);
}

std::string JoinToken::id() const {
    return to_hex(sha256(bytes_of(request_key.bytes)).substr(0, 8));
}

Result<std::optional<EnrolmentRecord>> read_enrolment(MvccStore& store) {
    std::optional<EnrolmentRecord> record;
    if (std::string value; TRY(store.get_state(state_names::kEnrolment, value))) {
        ByteReader reader(value);
        record = TRY(decode_body<EnrolmentRecord>(reader));
    }
    return record;
}

Result<JoinRequest> SignedJoinRequest::verify(const JoinToken& token,
                                              std::string_view binding) const {
    Ed25519Signature proof{};
    if (signature.size() == proof.size()) std::ranges::copy(signature, proof.begin());
    if (!is_signed_by(token.request_key.bytes, signed_join_bytes(binding, request), proof))
        return Error(SqlState::kInvalidAuthorizationSpecification,
                     "the request does not prove the token on this connection")
            .hint("Check that no proxy terminates TLS between the nodes.");
    return decode_fields<JoinRequest>(request);
}

std::string JoinReply::seal(const JoinToken& token, std::string_view binding) const {
    const std::string reply = encode_fields(*this);
    return hmac_sha256(token.reply_key, encode_fields(binding, reply)) + reply;
}

std::string JoinSecret::generate() {
    return to_hex(secure_random_bytes(24));
}

Result<JoinSecret> JoinSecret::derive(std::string_view token) {
    constexpr std::size_t kMinLength = 32, kMinDistinct = 8;
    if (token.size() < kMinLength || std::set(token.begin(), token.end()).size() < kMinDistinct)
        return error(SqlState::kInvalidParameterValue,
                     "the join token is too weak: it needs {} characters, {} of them distinct",
                     kMinLength, kMinDistinct)
            .hint(
                "Use the output of `aerolith cluster token` or, for a new cluster, of `openssl "
                "rand -hex 24`.");
    std::array<std::uint8_t, kSha256Bytes> seed{};
    std::ranges::copy(hmac_sha256(token, "aerolith join request key"), seed.begin());
    return JoinSecret(SigningKey::from_seed(seed), hmac_sha256(token, "aerolith join reply key"));
}

std::string JoinSecret::sign(const JoinRequest& request, std::string_view binding) const {
    const std::string bytes = encode_fields(request);
    const Ed25519Signature proof = request_key_.sign(signed_join_bytes(binding, bytes));
    return encode_fields(SignedJoinRequest{stored().id(), bytes, {proof.begin(), proof.end()}});
}

Result<JoinReply> JoinSecret::open(std::string_view reply, std::string_view binding) const {
    const std::string_view proof = reply.substr(0, kSha256Bytes), body = reply.substr(proof.size());
    if (!equal_secrets(proof, hmac_sha256(reply_key_, encode_fields(binding, body))))
        return Error(SqlState::kProtocolViolation, "the peer does not know the join token");
    JoinReply opened = TRY(decode_fields<JoinReply>(body));
    if (opened.waiting.has_value() == opened.admission.has_value()) return FieldReader::corrupt();
    return opened;
}

}  // namespace aerolith
