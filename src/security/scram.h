#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

inline constexpr int kScramIterations = 4096;

/// The SCRAM secret that the server stores instead of a password (RFC 5803). The text format is
/// SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>, with the binary fields in base64.
struct ScramVerifier {
    int iterations = kScramIterations;
    std::string salt;
    std::string stored_key;
    std::string server_key;

    std::string print() const;
    /// Parses the text format. Returns nullopt if `text` is not a verifier; CREATE ROLE then treats it as a cleartext
    /// password.
    static std::optional<ScramVerifier> parse(std::string_view text);
    static ScramVerifier from_password(std::string_view password, std::string salt,
                                       int iterations = kScramIterations);
    /// Derives a verifier from `password` using a random salt.
    static ScramVerifier from_password(std::string_view password);
    /// Returns a fake verifier for a user that does not exist. It matches no password, and its salt is the same on
    /// every attempt, so a client cannot detect that the user is missing.
    static ScramVerifier mock(std::string_view user, std::string_view server_secret);
};

/// Returns true if `verifier` was derived from `password`.
bool verify_password(const ScramVerifier& verifier, std::string_view password);

/// The server side of one SCRAM-SHA-256 or SCRAM-SHA-256-PLUS exchange (RFC 5802, RFC 7677). Malformed messages fail
/// with kProtocolViolation. A wrong proof is not an error: accept_final() returns false.
class ScramServer {
  public:
    struct Options {
        /// tls-server-end-point data of the TLS connection; empty without TLS.
        std::string channel_binding;
        /// True if the client chose the mechanism SCRAM-SHA-256-PLUS.
        bool plus = false;
        /// The server's part of the nonce. If empty, a random one is generated.
        std::string nonce;
    };
    ScramServer(ScramVerifier verifier, Options options)
        : verifier_(std::move(verifier)), options_(std::move(options)) {}

    /// Processes the client-first-message and returns the server-first-message.
    Result<std::string> accept_first(std::string_view message);
    /// Processes the client-final-message. Returns true if the client's proof is correct; the caller must then send
    /// final_message() to the client.
    Result<bool> accept_final(std::string_view message);
    std::string final_message() const;

  private:
    Status accept_binding_flag(std::string_view flag);

    ScramVerifier verifier_;
    Options options_;
    std::string gs2_header_;
    std::string client_first_bare_;
    std::string server_first_;
    std::string nonce_;
    std::string auth_message_;
};

}  // namespace aerolith
