// lies_sim <first seed> <count>: runs the seeds of the simulation of replicas of which one lies.
// lies_sim --guards <count>: that for everything the gate refuses a seed fails when it does not.
#include <array>
#include <cstring>
#include <mutex>

#include "sim/replica/lying_story.h"
#include "sim/seeds_main.h"

using namespace aerolith::sim;
using aerolith::ReplicationMode;
using aerolith::SigningGuards;

namespace {

/// Among so many seeds each provable lie is proven in one mode at least.
constexpr std::uint64_t kEnoughForProofs = 600;

struct LieCount {
    std::atomic<std::uint64_t> stories = 0, told = 0, convicted = 0, unproven = 0;
};
std::array<LieCount, kLies> lies[2];  // in crash mode, in byzantine mode

/// A story that is counted.
class CountedStory {
  public:
    explicit CountedStory(std::uint64_t seed) : story_(seed) {}
    CountedStory(std::uint64_t seed, Lie lie) : story_(seed, ReplicationMode::kCrash, lie, {}) {}
    std::string run() {
        std::string wrong = story_.run();
        LieCount& count = lies[story_.mode() == ReplicationMode::kByzantine]
                              [static_cast<std::size_t>(story_.liar().lie())];
        ++count.stories;
        count.told += story_.liar().told();
        count.convicted += story_.convicted();
        count.unproven += story_.unproven();
        return wrong;
    }
    std::size_t acknowledged() const { return story_.acknowledged(); }
    std::uint64_t fingerprint() { return story_.fingerprint(); }

  private:
    LyingStory story_;
};

bool is_provable(Lie lie) {
    return lie == Lie::kEquivocate || lie == Lie::kWrongAck || lie == Lie::kDoubleVote;
}

/// A lie that leaves proof and was hardly ever proven.
std::string_view unproven_lie() {
    for (std::size_t i = 0; i < kLies; ++i) {
        const LieCount &one = lies[0][i], &other = lies[1][i];
        if (is_provable(static_cast<Lie>(i)) && one.told + other.told > 0 &&
            one.convicted + other.convicted <= one.unproven + other.unproven)
            return name_of(static_cast<Lie>(i));
    }
    return {};
}

/// Runs more stories of each provable lie without a conviction, because few stories give it an effect. Returns whether
/// they pass.
bool run_until_convicted() {
    for (std::size_t i = 0; i < kLies; ++i) {
        if (!is_provable(static_cast<Lie>(i)) || lies[1][i].convicted > 0) continue;
        for (std::uint64_t seed = 1; seed <= kEnoughForProofs && lies[0][i].convicted == 0;
             ++seed) {
            const std::string wrong = CountedStory(seed, static_cast<Lie>(i)).run();
            if (wrong.empty()) continue;
            fmt::print("{}, seed {}: {}\n", name_of(static_cast<Lie>(i)), seed, wrong);
            return false;
        }
    }
    return true;
}

void print_lies(const char* mode, const std::array<LieCount, kLies>& counts) {
    for (std::size_t i = 0; i < kLies; ++i) {
        const LieCount& count = counts[i];
        if (count.stories == 0) continue;
        std::printf("%-9s %-17s %5llu stories, told %7llu times, convicted in %llu, not in %llu\n",
                    mode, std::string(name_of(static_cast<Lie>(i))).c_str(),
                    static_cast<unsigned long long>(count.stories.load()),
                    static_cast<unsigned long long>(count.told.load()),
                    static_cast<unsigned long long>(count.convicted.load()),
                    static_cast<unsigned long long>(count.unproven.load()));
    }
}

struct Needed {
    SigningGuards::Guard guard;
    const char* name;
    Lie lie;
    std::uint64_t first;  // where to look first; another story makes it a longer search
    ReplicationMode mode = ReplicationMode::kCrash;
};
constexpr Needed kNeeded[] = {
    {SigningGuards::kSegments, "segments", Lie::kUnsignedEntries, 1},
    {SigningGuards::kCertificates, "certificates", Lie::kFalseCommit, 2573},
    {SigningGuards::kSignatures, "signatures", Lie::kForgedAcks, 2778},
    {SigningGuards::kCertified, "certified", Lie::kLongLog, 1},
    {SigningGuards::kEvidence, "evidence", Lie::kEquivocate, 203},
    {SigningGuards::kSecondPhase, "second phase", Lie::kWithhold, 7118,
     ReplicationMode::kByzantine},
    {SigningGuards::kNewTerm, "new term", Lie::kAmnesia, 34893, ReplicationMode::kByzantine},
    {SigningGuards::kCertified, "certified", Lie::kHideCertificate, 1269,
     ReplicationMode::kByzantine},
    {SigningGuards::kTerms, "terms", Lie::kInflate, 1, ReplicationMode::kByzantine},
    {SigningGuards::kTerms, "terms", Lie::kPreempt, 1, ReplicationMode::kByzantine},
    {SigningGuards::kComplaintBudget, "complaint budget", Lie::kComplain, 1,
     ReplicationMode::kByzantine},
    {SigningGuards::kProgress, "progress", Lie::kStall, 1, ReplicationMode::kByzantine},
    {SigningGuards::kProgress, "progress", Lie::kStarve, 1, ReplicationMode::kByzantine},
};

/// The lies against safety run without the guards of liveness, which would take most of their chances to lead.
SigningGuards guards_without(const Needed& needed) {
    SigningGuards guards = SigningGuards::without(needed.guard);
    // No lie here forges the contents of a snapshot, and relayed confirmations would shift the rare seeds.
    guards.disable(SigningGuards::kConfirmedSnapshots);
    if (needed.lie >= Lie::kInflate) return guards;
    guards.disable(SigningGuards::kTerms);
    guards.disable(SigningGuards::kProgress);
    return guards;
}

/// The first of so many seeds that fails without the guard, and how. Searched by two threads.
std::pair<std::uint64_t, std::string> seed_that_needs(const Needed& needed, std::uint64_t count) {
    std::atomic<std::uint64_t> next = needed.first;
    std::mutex mutex;
    std::pair<std::uint64_t, std::string> found{needed.first + count, ""};
    auto search = [&] {
        for (std::uint64_t seed; (seed = next.fetch_add(1)) < needed.first + count;) {
            const SigningGuards guards = guards_without(needed);
            std::string wrong = LyingStory(seed, needed.mode, needed.lie, guards).run();
            if (wrong.empty()) continue;
            const std::scoped_lock lock(mutex);
            if (seed < found.first) found = {seed, std::move(wrong)};
            next = needed.first + count;
        }
    };
    std::thread other(search);
    search();
    other.join();
    return found;
}

int run_guards(std::uint64_t count) {
    bool all_needed = true;
    for (const Needed& needed : kNeeded) {
        const auto [seed, wrong] = seed_that_needs(needed, count);
        all_needed = all_needed && !wrong.empty();
        if (wrong.empty())
            std::printf("without %s no seed fails\n", needed.name);
        else
            std::printf("without %s seed %llu fails: %s\n", needed.name,
                        static_cast<unsigned long long>(seed), wrong.c_str());
    }
    return all_needed ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
    if (argc == 3 && std::strcmp(argv[1], "--guards") == 0)
        return run_guards(std::strtoull(argv[2], nullptr, 10));
    const int result = run_seeds<CountedStory>(argc, argv);
    const std::uint64_t count = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 100;
    if (count >= kEnoughForProofs && !run_until_convicted()) return 1;
    print_lies("crash", lies[0]);
    print_lies("byzantine", lies[1]);
    const std::string_view unproven = count < kEnoughForProofs ? "" : unproven_lie();
    if (unproven.empty()) return result;
    std::printf("a lie that leaves proof was hardly ever proven: %s\n",
                std::string(unproven).c_str());
    return 1;
}
