#pragma once

#include "session/settings/settings.h"
#include "txn/byzantine/endorsement.h"
#include "types/value.h"

// The message with which a gateway asks another node to endorse a transaction.
namespace aerolith {

/// The longest time that an endorser spends on a transaction, and for which its signature then holds.
inline constexpr std::chrono::seconds kEndorsementLimit{60};

/// A parameter in the format of a Bind message, so that the endorser validates it like a client's.
struct RecordedParameter {
    Oid type = kInvalidOid;
    std::optional<std::string> bytes{};  ///< nullopt for NULL

    static RecordedParameter of(const Value& value);
    Result<Value> decode() const;
    void fields(auto& archive) { archive(type, bytes); }
};

/// A value that the gateway has chosen for a statement.
struct RecordedChoice {
    enum class Kind : std::uint8_t {
        kSequence,  ///< the value `first` of `sequence`
        kUuid,      ///< both halves
        kRowIds,    ///< `second` consecutive ids from `first`
    };
    Kind kind = Kind::kSequence;
    Oid sequence = kInvalidOid;
    std::int64_t first = 0, second = 0;
    void fields(auto& archive) { archive(kind, sequence, first, second); }
};

struct RecordedSetting {
    std::string name, value;
    bool operator==(const RecordedSetting&) const = default;
    void fields(auto& archive) { archive(name, value); }
};

/// Returns the settings that can change the writes of a statement, in the order in which to set them.
std::vector<RecordedSetting> recorded_settings(const Settings& settings);
/// Returns whether recorded_settings() can return this setting.
bool is_recorded_setting(const SettingSpec& spec);

struct RecordedStatement {
    std::string text;       ///< empty if it only ran deferred triggers, as COMMIT does
    std::int64_t time = 0;  ///< statement_timestamp()
    std::vector<RecordedParameter> parameters{};
    std::uint32_t settings = 0;  ///< a position in EndorsementRequest::settings
    std::vector<std::string> copy_data{};
    std::vector<RecordedChoice> choices{};
    void fields(auto& archive) { archive(text, time, parameters, settings, copy_data, choices); }
};

struct EndorsementRequest {
    RaftNode gateway = 0;
    Oid database = kInvalidOid;
    Oid role = kInvalidOid;  ///< as which the session has logged in
    std::int64_t time = 0;   ///< transaction_timestamp()
    Timestamp began{};       ///< at or before all snapshots of the statements
    std::vector<std::vector<RecordedSetting>> settings{};
    std::vector<RecordedStatement> statements{};
    std::vector<SharePlace> shares{};
    std::uint32_t timeout_ms = 0;
    void fields(auto& archive) {
        archive(gateway, database, role, time, began, settings, statements, shares, timeout_ms);
    }
};

/// Returns the bytes that the gateway signs. The message is that signature, followed by `encoded_request`.
std::string signed_bytes_of_request(std::string_view encoded_request);

}  // namespace aerolith
