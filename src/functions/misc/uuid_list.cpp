// UUID versions and their timestamps, as specified by RFC 9562.
#include <atomic>

#include "common/bytes.h"
#include "functions/datetime/zone_arithmetic.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/epoch.h"
#include "types/datetime/interval_infinity.h"

namespace aerolith {
namespace {

Uuid uuid_version4(EvalContext& context) {
    return context.random_uuid();
}

/// The 12 bits after the version hold a fraction of the millisecond, so that the UUIDs of one process ascend.
Result<Uuid> shifted_uuid_version7(EvalContext& context, Interval shift) {
    if (infinity_sign(shift))
        return Error(SqlState::kDatetimeFieldOverflow, "interval out of range for UUID version 7")
            .detail("UUID version 7 does not support infinite intervals.");
    constexpr std::int64_t kTicksPerMicro = 4, kTicksPerMilli = 1000 * kTicksPerMicro;
    static std::atomic<std::int64_t> last_tick = 0;
    const std::int64_t now = context.clock_time() * kTicksPerMicro;
    std::int64_t last = last_tick.load(), tick = 0;
    do tick = std::max(now, last + 1);
    while (!last_tick.compare_exchange_weak(last, tick));

    const std::int64_t time =
        TRY(add_interval_in_zone(tick / kTicksPerMicro, shift, session_zone(context.format())));
    if (time < -kUnixMicrosAt2000 || time >= (std::int64_t{1000} << 48) - kUnixMicrosAt2000)
        return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range for UUID version 7")
            .detail(
                "UUID version 7 supports timestamps from 1970-01-01 to approximately year 10889.");
    tick = (time + kUnixMicrosAt2000) * kTicksPerMicro + tick % kTicksPerMicro;
    const auto millis = static_cast<std::uint64_t>(tick / kTicksPerMilli);
    const auto fraction = static_cast<std::uint64_t>(tick % kTicksPerMilli * 4096 / kTicksPerMilli);
    const std::uint64_t head = millis << 16 | 0x7000 | fraction;
    Uuid uuid = context.random_uuid();
    for (std::size_t i = 0; i < 8; ++i)
        uuid.bytes[i] = static_cast<std::uint8_t>(head >> (56 - 8 * i));
    return uuid;
}

Result<Uuid> uuid_version7(EvalContext& context) {
    return shifted_uuid_version7(context, {0, 0, 0});
}

std::optional<std::int16_t> version_of_uuid(Uuid uuid) {
    if (uuid.bytes[8] >> 6 != 2) return std::nullopt;  // another variant has no version
    return static_cast<std::int16_t>(uuid.bytes[6] >> 4);
}

std::optional<std::int64_t> timestamp_of_uuid(Uuid uuid) {
    const auto head = load_big<std::uint64_t>(reinterpret_cast<const char*>(uuid.bytes.data()));
    const int version = version_of_uuid(uuid).value_or(0);
    if (version == 7) return static_cast<std::int64_t>(head >> 16) * 1000 - kUnixMicrosAt2000;
    if (version != 1) return std::nullopt;
    // Version 1 counts 100 ns since 1582-10-15, with the low field first.
    constexpr std::int64_t kMicrosUntil1970 = 12'219'292'800'000'000;
    const std::uint64_t ticks = (head & 0xFFF) << 48 | (head >> 16 & 0xFFFF) << 32 | head >> 32;
    return static_cast<std::int64_t>(ticks / 10) - kMicrosUntil1970 - kUnixMicrosAt2000;
}

constexpr FunctionSpec kUuidVersionFunctions[] = {
    volatile_(function(15812, "uuidv4() -> uuid", vectorise<uuid_version4>,
                       "Generates a random (version 4) UUID.")),
    volatile_(function(15813, "uuidv7() -> uuid", vectorise<uuid_version7>,
                       "Generates a time-ordered (version 7) UUID.")),
    volatile_(function(15814, "uuidv7(interval) -> uuid", vectorise<shifted_uuid_version7>,
                       "Generates a version 7 UUID for the current time plus an interval.")),
    function(15815, "uuid_extract_version(uuid) -> smallint", vectorise<version_of_uuid>,
             "Version of a UUID, or null if it does not follow RFC 9562.",
             {"SELECT uuid_extract_version(uuidv7())", "7"}),
    function(15816, "uuid_extract_timestamp(uuid) -> timestamptz", vectorise<timestamp_of_uuid>,
             "Timestamp in a UUID of version 1 or 7; null for other versions."),
};

}  // namespace

std::span<const FunctionSpec> uuid_version_functions() {
    return kUuidVersionFunctions;
}

}  // namespace aerolith
