package dev.gyre.stream.graph;

import java.util.List;
import java.util.Optional;

/** A plan's diagram that is drawn again and again, with changing notes on its operators and stages. */
public final class AnnotatedPlan {
    private final PlanDiagram diagram;
    private final int groups;

    /** A short text, and whether it should stand out. */
    public record Note(String text, boolean isWarning) {
        public static final Note NONE = new Note("", false);
    }

    /**
     * What is shown below the operators of a stage.
     *
     * @param lines at most {@value #MAX_LINES} notes
     * @param busy the share of the time that the stage is busy, from 0 to 1
     * @param backpressured the share of the time that it is backpressured, from 0 to 1
     */
    public record Footer(List<Note> lines, double busy, double backpressured) {
        static final int MAX_LINES = 2;
    }

    /** The notes of one drawing. */
    public interface Notes {
        /** Returns the note beside an operator or a sink. */
        Note of(Vertex vertex);

        /** Returns the footer of the stage that begins at {@code root}. */
        Footer footer(Vertex root);
    }

    /** Inspects the operators of {@code plan}, which runs their factories. */
    public AnnotatedPlan(Plan plan) {
        this.diagram = new PlanDiagram(plan);
        this.groups = plan.groups();
    }

    /** Returns the plan with {@code notes} as an SVG document, headed by the name {@code job}. */
    public String toSvg(String job, Notes notes) {
        return new SvgPlan(diagram, Optional.of(notes)).draw(job, groups);
    }
}
