
#include "extensions/extensions.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "postgresql/extension_comments.h"

/// Generators for the UUID versions of RFC 4122.
namespace aerolith {
namespace {

Uuid with_version(Uuid uuid, std::int32_t version) {
    uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0f) | (version & 0x0f) << 4);
    uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
    return uuid;
}

Uuid uuid_of_version(std::string_view bytes, std::int32_t version) {
    Uuid uuid{};
    std::ranges::copy(bytes.substr(0, sizeof uuid.bytes), std::begin(uuid.bytes));
    return with_version(uuid, version);
}

/// Builds a version 1 UUID. The node field stays random, which its multicast bit indicates.
Uuid uuid_of_time(std::int64_t timestamp, Uuid uuid) {
    constexpr std::uint64_t kSecondsFrom1582To2000 = 13'165'977'600;
    const std::uint64_t ticks =
        (static_cast<std::uint64_t>(timestamp) + kSecondsFrom1582To2000 * 1'000'000) * 10;
    std::size_t at = 0;
    for (int shift : {24, 16, 8, 0, 40, 32, 56, 48})
        uuid.bytes[at++] = static_cast<std::uint8_t>(ticks >> shift);
    uuid.bytes[10] |= 3;
    return with_version(uuid, 1);
}

Status uuid_and_name(Uuid uuid, std::string_view name, std::string& out) {
    out.append(std::begin(uuid.bytes), std::end(uuid.bytes)).append(name);
    return {};
}

constexpr FunctionSpec kUuidFunctions[] = {
    function(15140, "aerolith.uuid_of_version(bytea, integer) -> uuid", vectorise<uuid_of_version>,
             "Creates a UUID from the first 16 bytes of the input and sets its version and variant bits.", {}),
    function(15141, "aerolith.uuid_of_time(timestamptz, uuid) -> uuid", vectorise<uuid_of_time>,
             "Creates a version 1 UUID from a timestamp and the second half of a random UUID.", {}),
    function(15142, "aerolith.uuid_and_name(uuid, text) -> bytea", vectorise<uuid_and_name>,
             "Concatenates a namespace UUID and a name into the hash input of a version 3 or 5 UUID.", {}),
};

}  // namespace

std::span<const FunctionSpec> uuid_functions() {
    return kUuidFunctions;
}

AvailableExtension uuid_ossp_extension() {
    using type_oid::kText, type_oid::kUuid;
    constexpr std::string_view kOfNow =
        "aerolith.uuid_of_time(pg_catalog.clock_timestamp(), pg_catalog.gen_random_uuid())";
    return {
        "uuid-ossp",
        "1.1",
        extension_comment::uuid_ossp,
        {
            {"uuid_nil", {}, kUuid, "pg_catalog.uuid '00000000-0000-0000-0000-000000000000'"},
            {"uuid_ns_dns", {}, kUuid, "pg_catalog.uuid '6ba7b810-9dad-11d1-80b4-00c04fd430c8'"},
            {"uuid_ns_url", {}, kUuid, "pg_catalog.uuid '6ba7b811-9dad-11d1-80b4-00c04fd430c8'"},
            {"uuid_ns_oid", {}, kUuid, "pg_catalog.uuid '6ba7b812-9dad-11d1-80b4-00c04fd430c8'"},
            {"uuid_ns_x500", {}, kUuid, "pg_catalog.uuid '6ba7b814-9dad-11d1-80b4-00c04fd430c8'"},
            {"uuid_generate_v1", {}, kUuid, kOfNow, Volatility::kVolatile},
            {"uuid_generate_v1mc", {}, kUuid, kOfNow, Volatility::kVolatile},
            {"uuid_generate_v3",
             {kUuid, kText},
             kUuid,
             "aerolith.uuid_of_version(aerolith.hash(aerolith.uuid_and_name($1, $2), 'md5'), 3)"},
            {"uuid_generate_v4", {}, kUuid, "pg_catalog.gen_random_uuid()", Volatility::kVolatile},
            {"uuid_generate_v5",
             {kUuid, kText},
             kUuid,
             "aerolith.uuid_of_version(aerolith.hash(aerolith.uuid_and_name($1, $2), 'sha1'), 5)"},
        }};
}

}  // namespace aerolith
