import{b as r,c as m}from"./chunk-V5KZMFER.js";import"./chunk-RRUIR2U7.js";import"./chunk-O6HIDFPY.js";export{r as Calendars,m as closedWords};
