package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Marks a test that takes the path of an archive of stored data. It runs with each archive of that name in the
 * samples that its class selects with {@link From}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(allowZeroInvocations = true)
@ArgumentsSource(Stored.Archives.class)
@interface Stored {
    /** Returns the names of the archives. */
    String[] value();

    /** Selects the samples for the tests of a class. */
    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @interface From {
        /** Returns the kind of the samples. */
        Sample.Kind value();
    }

    /** The provider of the arguments. */
    final class Archives extends AnnotationBasedArgumentsProvider<Stored> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Stored stored) {
            var kind = AnnotationSupport.findAnnotation(context.getRequiredTestClass(), From.class)
                    .orElseThrow()
                    .value();
            return Arrays.stream(stored.value()).flatMap(archive -> {
                var samples = Sample.with(archive);
                assertThat(samples).as("the samples with %s", archive).isNotEmpty();
                return samples.stream()
                        .filter(sample -> sample.kind() == kind)
                        .map(sample -> Arguments.of(Named.of(
                                archive + " of " + sample, sample.folder().resolve(archive))));
            });
        }
    }
}
