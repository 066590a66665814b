#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "runtime/fiber_mutex.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

class MvccStore;
class Replica;

/// Allocates sequence values on the leader or a standalone node. Values are logged ahead in windows, so a crash never
/// repeats a value and skips at most one window. A window is 1/32 of the values allocated so far, at least 32 and at
/// most 4,096.
class SequenceTable final : public SequenceSource {
  public:
    SequenceTable(MvccStore& store, Replica& replica) : store_(store), replica_(replica) {}

    Result<std::optional<SequenceValues>> take(SequenceId id,
                                               const SequenceOptions& options) override;
    Status set(SequenceId id, std::int64_t value, bool is_called) override;
    Result<SequenceState> state(SequenceId id, const SequenceOptions& options) override;
    Status discard(SequenceId id) override;

  private:
    struct Live {
        FiberMutex mutex;  // held while a range of values is logged ahead
        bool loaded = false;
        SequenceState state;
        std::int64_t used = 0;  // values allocated since the sequence was loaded or set
    };

    std::shared_ptr<Live> find(SequenceId id);
    Status load(Live& live, SequenceId id, const SequenceOptions& options);
    Status log(SequenceId id, std::int64_t last_value, bool is_called);
    Status log_window(SequenceId id, const SequenceOptions& options, std::int64_t size,
                      SequenceState& next);

    MvccStore& store_;
    Replica& replica_;
    std::mutex mutex_;
    std::map<SequenceId, std::shared_ptr<Live>> live_;
};

}  // namespace aerolith
