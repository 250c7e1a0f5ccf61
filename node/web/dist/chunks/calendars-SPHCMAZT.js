import{b as r,c as m}from"./chunk-GKTWX7TF.js";import"./chunk-MU4FMN3X.js";import"./chunk-KCYB3WH6.js";export{r as Calendars,m as closedWords};
