import{b as r,c as m}from"./chunk-NCPNSQB5.js";import"./chunk-GJQVG3PH.js";import"./chunk-5FFU3KS5.js";export{r as Calendars,m as closedWords};
