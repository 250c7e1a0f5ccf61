import{b as r,c as m,d as p,e as t,f as e}from"./chunk-T4V53R7B.js";import"./chunk-H7UL46ZM.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
