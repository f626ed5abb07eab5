package dev.gyre.stream.control;

import java.util.List;
import java.util.Optional;

/** Applies the entries that concern the nodes of a cluster and the desired number of workers. */
record StaffTransitions(JobState job) {
    List<Decision> enrol(List<String> nodes, int workers) {
        // A job of an earlier release keeps the size to which it may have been rescaled.
        int desired = job.assignment.isPresent() ? job.places : workers;
        var staff = job.staff
                .orElseGet(() -> new Staff(List.of(), workers, desired))
                .plus(nodes);
        job.staff = Optional.of(staff);
        return JobState.refused("the nodes are " + staff.nodes());
    }

    List<Decision> configure(int before, int workers) {
        job.staff = job.staff.map(
                staff -> staff.configured() == before ? new Staff(staff.nodes(), workers, workers) : staff);
        return JobState.refused("the desired number of workers is " + job.staff.map(Staff::desired));
    }

    List<Decision> keep(long version, String request) {
        if (version != job.version() || job.requests.isKnown(Optional.of(request))) {
            return JobState.refused("the assignment has changed, or request " + request + " is a duplicate");
        }
        job.desireCurrentWorkers();
        return job.settle(request, true, "runs on workers " + job.workersNow() + " already");
    }
}
